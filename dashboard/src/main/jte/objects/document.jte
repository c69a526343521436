@import io.spillway.dashboard.objects.BucketSettingsPages.Setting
@param Setting setting
@param String label
@param String example = null
<details open="${!setting.document().isEmpty()}">
<summary>${label}</summary>
<form hx-post="${setting.action()}">
<input type="hidden" name="editor" value="yes">
@template.part.seen(version = setting.document())
        <textarea name="document" data-draft="${setting.kind()}" rows="10" spellcheck="false" aria-label="${label}: ${setting.kind()}">${setting.document()}</textarea>
<div class="deeds"><button>Save</button>@if(example != null)<button type="button" class="quiet" data-policy-example="${example}">Insert example: public read</button>@endif<small>Save an empty text to remove it.</small></div>
</form>
</details>
