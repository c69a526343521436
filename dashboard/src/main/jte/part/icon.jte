@param String name
<svg class="icon" aria-hidden="true" focusable="false"><use href="#icon-${name}"></use></svg>
