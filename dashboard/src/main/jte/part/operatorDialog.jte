@import gg.jte.Content
@import io.spillway.dashboard.Visit
@param Visit visit
@param String id
@param String title
@param String action
@param String label
@param String look = "main"
@param Content content
<dialog id="${id}" aria-label="${title}">
<h2>${title}</h2>
<form class="fields" method="post" hx-post="${action}" hx-target="next .answer">
${content}
<div class="deeds"><button type="button" data-close>Close</button>@template.part.deed(visit = visit, needs = "operator", label = label, look = look)</div>
</form>
<div class="answer" aria-live="polite"></div>
</dialog>
