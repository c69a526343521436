@import io.spillway.dashboard.protect.PastFolder
@import java.time.Instant
@import java.time.ZoneId
@param String home
@param Instant at
@param String prefix = ""
<form class="find" action="${home}/objects">
<label for="as-of">As of (${ZoneId.systemDefault().getId()})</label>
<input id="as-of" type="datetime-local" name="asOf" step="any" required value="${PastFolder.formatForInputField(at)}">
<input type="hidden" name="prefix" value="${prefix}">
<button>Browse</button>
</form>
