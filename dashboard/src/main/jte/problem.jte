@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param String message
@template.layout(visit = visit, title = "Not possible", command = "spillway status", content = @`
<section class="empty">
@template.part.icon(name = "alert")
<h1>This cannot be shown.</h1>
<p role="alert" data-reason>${Words.capitalize(Remedies.forPage(message))}</p>
<a class="button" href="/">Go to the start page</a>
</section>
`)
