#!/usr/bin/env bash
# image.sh ARCHIVE ARCHITECTURE: makes a container image beside the archive, and prints its path. It needs no daemon and no root.
# The file is an OCI image layout, with the manifest.json that Docker needs before version 25.
# Its system files come from Debian's packages, so that it inherits no certificate authority of this machine.
set -euo pipefail
shopt -s inherit_errexit
umask 022
here=$(dirname "$(readlink -f "$0")")
archive=$(realpath "$1")
architecture=$2
version=$(basename "$archive" | sed 's/^weir-\(.*\)-linux-.*/\1/')
debian=${archive%/*}/image-base-$architecture
packages=(libc6 libgcc-s1 ca-certificates tzdata)
user_id=1000
oci=application/vnd.oci.image
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

write_system() { # FOLDER
  local package folder
  mkdir -p "$1/etc/ssl/certs"
  mkdir -m 1777 "$1/tmp"
  for package in "${packages[@]}"; do
    grep -vE '/gconv/|/s?bin/|^/usr/share/(doc|man|lintian|ca-certificates)/' "$debian/var/lib/dpkg/info/$package.list" \
      | sed 's|^/||' >>"$work/files" || true # ca-certificates has no other files
    install -D -m 644 "$debian/usr/share/doc/$package/copyright" "$1/usr/share/doc/$package/copyright"
  done
  tar -C "$debian" -c --files-from "$work/files" | tar -C "$1" -x
  for folder in lib lib64; do # Debian 13 has these below /usr
    [ -e "$1/$folder" ] || [ ! -e "$1/usr/$folder" ] || ln -s "usr/$folder" "$1/$folder"
  done
  ln -s ../../opt/weir/share/doc/weir/licences/common-licenses "$1/usr/share"
  "$here/sources.sh" "$debian" "${packages[@]}" >"$1/usr/share/doc/SOURCES"
  awk 1 "$debian"/usr/share/ca-certificates/mozilla/*.crt >"$1/etc/ssl/certs/ca-certificates.crt"
  printf '%s\n' root:x:0:0::/:/sbin/nologin "weir:x:$user_id:$user_id::/data:/sbin/nologin" >"$1/etc/passwd"
  printf '%s\n' root:x:0: "weir:x:$user_id:" >"$1/etc/group"
  echo 'hosts: files dns' >"$1/etc/nsswitch.conf"
}

pack() { # FOLDER OWNER: prints a tar file that depends only on the names, modes and contents
  (cd "$1" && tar --sort=name --mtime=@0 --owner="$2" --group="$2" --numeric-owner -c -- *)
}

digest() { sha256sum | cut -d' ' -f1; }

add_blob() { # stores its input in the image, and prints the digest
  local name
  name=$(tee "$work/blob" | digest)
  mv "$work/blob" "$work/image/blobs/sha256/$name"
  echo "$name"
}

descriptor() { # TYPE DIGEST: prints the JSON members that refer to a blob
  printf '"mediaType": "%s", "digest": "sha256:%s", "size": %s' "$oci.$1" "$2" "$(stat -c %s "$work/image/blobs/sha256/$2")"
}

add_layer() { # FOLDER OWNER: appends to the three lists
  local blob
  blob=$(pack "$@" | gzip -n | add_blob)
  diff_ids+="${diff_ids:+, }\"sha256:$(pack "$@" | digest)\""
  layers+="${layers:+, }{$(descriptor layer.v1.tar+gzip "$blob")}"
  layer_paths+="${layer_paths:+, }\"blobs/sha256/$blob\""
}

"$here/sysroot.sh" "$architecture" "$debian" "${packages[@]}" >&2
mkdir -p "$work"/{image/blobs/sha256,program/opt/weir,volume/data}
chmod 700 "$work/volume/data"
write_system "$work/system"
tar -C "$work/program/opt/weir" --strip-components 1 -xzf "$archive"
diff_ids='' layers='' layer_paths=''
add_layer "$work/system" 0
add_layer "$work/volume" "$user_id"
add_layer "$work/program" 0

config=$(add_blob <<JSON
{
  "created": "$(date -u -r "$archive" +%FT%TZ)", "os": "linux", "architecture": "$architecture",
  "config": {
    "User": "$user_id:$user_id", "Entrypoint": ["/opt/weir/bin/weir"], "Cmd": ["node"],
    "Env": ["PATH=/opt/weir/bin", "HOME=/data", "XDG_CONFIG_HOME=/data/config", "XDG_DATA_HOME=/data"],
    "Volumes": {"/data": {}}, "WorkingDir": "/data",
    "Labels": {"org.opencontainers.image.title": "Weir", "org.opencontainers.image.version": "$version"}
  },
  "rootfs": {"type": "layers", "diff_ids": [$diff_ids]}
}
JSON
)
manifest=$(add_blob <<JSON
{"schemaVersion": 2, "mediaType": "$oci.manifest.v1+json", "config": {$(descriptor config.v1+json "$config")}, "layers": [$layers]}
JSON
)
# With the host `localhost`, an engine never pulls an unrelated image of this name from a public registry.
tag=localhost/weir:$version
cat >"$work/image/index.json" <<JSON
{"schemaVersion": 2, "manifests": [{
  $(descriptor manifest.v1+json "$manifest"),
  "platform": {"os": "linux", "architecture": "$architecture"},
  "annotations": {"io.containerd.image.name": "$tag", "org.opencontainers.image.ref.name": "$version"}
}]}
JSON
cat >"$work/image/manifest.json" <<JSON
[{"Config": "blobs/sha256/$config", "RepoTags": ["$tag"], "Layers": [$layer_paths]}]
JSON
echo '{"imageLayoutVersion": "1.0.0"}' >"$work/image/oci-layout"
pack "$work/image" 0 >"${archive%.tar.gz}.image.tar"
echo "${archive%.tar.gz}.image.tar"
