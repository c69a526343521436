@import java.time.Instant
@import io.spillway.dashboard.Words
@param Instant at
@if(at == null)never@else<time datetime="${at.toString()}" title="${at.toString()}">${Words.formatTime(at)}</time>@endif