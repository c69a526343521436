@import java.util.List
@import io.spillway.dashboard.Words
@param List<String> warnings
<p role="status"><span class="badge good">Confirmed</span> Your copy of the recovery key is correct.</p>
@for(var warning : warnings)
<p class="notice warn">${Words.capitalize(warning)}</p>
@endfor
