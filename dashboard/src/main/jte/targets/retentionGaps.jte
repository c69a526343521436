@import io.spillway.admin.RetentionGapAnswer
@import java.util.List
@param List<RetentionGapAnswer> gaps
@for(var gap : gaps)
<p class="notice warn"><strong>Not locked:</strong> ${gap.what()}. What to do: ${gap.remedy()}.</p>
@endfor
