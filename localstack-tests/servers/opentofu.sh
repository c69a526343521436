#!/usr/bin/env bash
# Applies, refreshes and destroys the configuration in the working directory, with OpenTofu and its AWS provider from conda-forge.
#   opentofu.sh install    needs micromamba
#   opentofu.sh run        needs AWS_ENDPOINT_URL and credentials in the environment
set -euo pipefail

provider=5.100.0
packages=(opentofu=1.11.5 "terraform-provider-aws=$provider")
programs=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/opentofu-$(echo "${packages[*]}" | sha256sum | cut -c1-16)

if [[ ! -e $programs/complete ]]; then
    rm -rf "$programs"
    micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge "${packages[@]}" >&2
    touch "$programs/complete"
fi
[[ $1 == run ]] || exit 0

: "${AWS_ENDPOINT_URL:?must name the appliance}"
export AWS_EC2_METADATA_DISABLED=true TF_INPUT=0 TF_CLI_ARGS=-no-color
tofu=$programs/bin/tofu
mirror=plugins/spillway.test/hashicorp/aws/$provider/$("$tofu" version | sed -n 's/^on //p')
mkdir -p "$mirror"
ln -s "$(find "$programs" -type f -executable -name 'terraform-provider-aws*' -print -quit)" "$mirror/terraform-provider-aws"

"$tofu" init -plugin-dir=plugins
"$tofu" apply -auto-approve
"$tofu" plan -detailed-exitcode
"$tofu" destroy -auto-approve
