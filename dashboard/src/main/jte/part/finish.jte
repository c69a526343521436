@import io.spillway.admin.Caveat
@import io.spillway.dashboard.Words
@import java.time.Instant
@import java.util.List
@param Instant at
@param List<Caveat> caveats
@if(!Caveat.about("finish", caveats).isEmpty())
<p>@if(at != null)What is due now has moved by <strong>${Words.formatTime(at)}</strong>. @endif@template.part.caveats(figure = "finish", caveats = caveats)</p>
@endif
