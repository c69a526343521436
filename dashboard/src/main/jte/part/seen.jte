@import io.spillway.dashboard.Overwrite
@param String version
<input type="hidden" name="${Overwrite.FIELD}" value="${version == null ? "none" : Overwrite.fingerprint(version)}">
