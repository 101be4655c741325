#pragma once
// Calls the kernel without the C library, whose functions the files of this folder replace.
#include <cerrno>

namespace weir::sim {

/// Returns -1 and sets errno on a failure, as `syscall` does.
inline long kernel_call(long number, long a, long b = 0, long c = 0, long d = 0, long e = 0, long f = 0) {
#if defined(__x86_64__)
  register long r10 asm("r10") = d, r8 asm("r8") = e, r9 asm("r9") = f;
  long outcome = number;
  asm volatile("syscall" : "+a"(outcome) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
#elif defined(__aarch64__)
  register long x8 asm("x8") = number, x0 asm("x0") = a, x1 asm("x1") = b, x2 asm("x2") = c, x3 asm("x3") = d,
                   x4 asm("x4") = e, x5 asm("x5") = f;
  asm volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  const long outcome = x0;
#endif
  constexpr long max_error_number = 4095;
  if (outcome >= 0 || outcome < -max_error_number)
    return outcome;
  errno = static_cast<int>(-outcome);
  return -1;
}

inline long argument(const void* pointer) {
  return reinterpret_cast<long>(pointer);
}

} // namespace weir::sim
