// Builds the dashboard: `node build.mjs --out DIR [--check] [--gzip]`.
//
// --check   runs the type checker too and fails on its errors
// --gzip    writes FILE.gz beside each file, for embedding
//
// Scripts and styles get their content's hash into their name and may be
// cached for ever; index.html names them and must be asked for each time.
import { build } from 'esbuild'
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'

const here = dirname(fileURLToPath(import.meta.url))
/// The most that one page may download in scripts, compressed.
const scriptBudget = 120 * 1024

function typeCheck() {
  const tsc = join(here, 'node_modules', 'typescript', 'bin', 'tsc')
  const run = spawnSync(process.execPath, [tsc, '--noEmit', '-p', here], { stdio: 'inherit' })
  if (run.status !== 0) throw new Error('the type checker found errors')
}

async function bundle(entry, outdir, options = {}) {
  const result = await build({
    absWorkingDir: here,
    entryPoints: [entry],
    outdir: join(outdir, 'assets'),
    entryNames: '[name]-[hash]',
    bundle: true,
    minify: true,
    format: 'esm',
    target: ['es2021'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    metafile: true,
    legalComments: 'none',
    logLevel: 'warning',
    ...options,
  })
  const { outputs } = result.metafile
  const made = Object.keys(outputs).find((file) => outputs[file].entryPoint === entry)
  return { url: '/' + relative(outdir, join(here, made)).split('\\').join('/'), largest: largestDownload(outputs, made) }
}

/// The compressed bytes of an entry point with the largest of the pages that it imports on demand.
function largestDownload(outputs, entry) {
  const imported = (file) => [file, ...outputs[file].imports.filter((i) => i.kind === 'import-statement').flatMap((i) => imported(i.path))]
  const size = (file) => gzipSync(readFileSync(join(here, file)), { level: 9 }).length
  const pages = Object.keys(outputs).filter((file) => outputs[file].entryPoint)
  return Math.max(...pages.map((page) => [...new Set([...imported(entry), ...imported(page)])].reduce((sum, file) => sum + size(file), 0)))
}

export function filesBelow(dir, base = dir) {
  return readdirSync(dir, { withFileTypes: true })
    .flatMap((e) => (e.isDirectory() ? filesBelow(join(dir, e.name), base) : [relative(base, join(dir, e.name))]))
    .sort()
}

function writePage(outdir, names) {
  let html = readFileSync(join(here, 'src', 'index.html'), 'utf8')
  for (const [key, value] of Object.entries(names)) html = html.replaceAll(`{{${key}}}`, value)
  writeFileSync(join(outdir, 'index.html'), html)
}

export async function buildAll(outdir, { minify = true, sourcemap = false } = {}) {
  rmSync(outdir, { recursive: true, force: true })
  mkdirSync(outdir, { recursive: true })
  const options = { minify, sourcemap }
  const worker = await bundle('src/live/worker.ts', outdir, options)
  const icon = readFileSync(join(here, 'src', 'icon.svg'))
  writeFileSync(join(outdir, 'favicon.svg'), icon)
  const [script, style] = await Promise.all([
    bundle('src/main.tsx', outdir, { ...options, splitting: true, define: { WORKER_URL: JSON.stringify(worker.url) } }),
    bundle('src/styles/main.css', outdir, options),
  ])
  writePage(outdir, { script: script.url, style: style.url })
  return script.largest + worker.largest
}

function compress(outdir) {
  for (const file of filesBelow(outdir)) writeFileSync(join(outdir, file + '.gz'), gzipSync(readFileSync(join(outdir, file)), { level: 9 }))
}

async function main(args) {
  const out = args[args.indexOf('--out') + 1]
  if (!args.includes('--out') || !out) throw new Error('usage: node build.mjs --out DIR [--check] [--gzip]')
  if (args.includes('--check')) typeCheck()
  const scripts = await buildAll(out)
  if (scripts > scriptBudget) throw new Error(`a page loads ${scripts} bytes of compressed script, over ${scriptBudget}`)
  if (args.includes('--gzip')) compress(out)
  console.log(`dashboard: at most ${(scripts / 1024).toFixed(1)} KiB of compressed script per page`)
}

if (import.meta.url === pathToFileURL(process.argv[1]).href && statSync(process.argv[1]).isFile()) {
  main(process.argv.slice(2)).catch((e) => {
    console.error(String(e.message ?? e))
    process.exit(1)
  })
}
