// Draws each Chart of the page with uPlot.
(() => {
  const short = value => String(Number(value.toPrecision(3)));
  const scaled = (step, names) => value => {
    const power = Math.max(0, Math.min(names.length - 1, Math.floor(Math.log(value) / Math.log(step) + 1e-9)));
    return short(value / step ** power) + " " + names[power];
  };
  const whole = value => value.toLocaleString("en", { maximumFractionDigits: 1 });
  const UNITS = {
    MICROS: scaled(1000, ["µs", "ms", "s"]),
    BYTES: scaled(1024, ["B", "KiB", "MiB", "GiB"]),
    BYTES_PER_SECOND: value => short(value / 1e6) + " MB/s",
    PER_SECOND: value => whole(value) + "/s",
    COUNT: whole,
  };
  const theme = name => () => getComputedStyle(document.body).getPropertyValue(name).trim();

  function colorOf(figure, css) {
    const probe = Object.assign(document.createElement("i"), { className: css });
    figure.append(probe);
    return () => getComputedStyle(probe).getPropertyValue("--c").trim();
  }

  function shade(plot, values, per) {
    const most = Math.max(...values, 1);
    plot.ctx.save();
    plot.ctx.fillStyle = theme("--load")();
    values.forEach((value, bucket) => {
      const [from, to] = [bucket, bucket + 1].map(edge => Math.round(plot.valToPos(edge * per, "x", true)));
      plot.ctx.globalAlpha = 0.15 * value / most;
      plot.ctx.fillRect(from, plot.bbox.top, to - from, plot.bbox.height);
    });
    plot.ctx.restore();
  }

  function draw(figure, group) {
    const chart = JSON.parse(figure.querySelector("script").textContent);
    const { total, perBucket } = chart.seconds;
    const text = value => value == null ? "–" : UNITS[chart.unit](value);
    const data = [chart.lines[0].value.map((_, bucket) => (bucket + 0.5) * perBucket)];
    const series = [{ label: "second", value: (_, second) => second == null ? "–" : Math.floor(second - perBucket / 2) }];
    const bands = [];
    const add = (values, options) => { data.push(values); return series.push({ points: { show: false }, ...options }) - 1; };
    let below = 0;
    for (const line of chart.lines) {
      const stroke = colorOf(figure, line.css);
      const named = { label: line.name, stroke, value: (_, __, ___, at) => text(line.value[at]) };
      if (line.style === "STACKED") {
        const top = add(line.value.map((value, at) => value + (below && data[below][at])), { ...named, fill: stroke });
        if (below) bands.push({ series: [top, below] });
        below = top;
        continue;
      }
      const part = { label: line.name, class: "part", stroke, width: 0 };
      if (String(line.min) !== String(line.max)) {
        bands.push({ series: [add(line.max, part), add(line.min, part)], fill: () => stroke() + "29" });
      }
      add(line.value, { ...named, width: 2, dash: line.style === "DASHED" || line.css.includes("again") ? [5, 4] : [] });
      if (line.marks.length > 0) {
        const marked = line.max.map((value, at) => line.marks.includes(at) ? value : null);
        add(marked, { ...part, points: { show: true, size: 7, fill: stroke } });
      }
    }
    const lines = { stroke: theme("--grid"), width: 1 };
    const axis = { stroke: theme("--soft"), grid: lines, ticks: lines };
    const size = () => ({ width: figure.firstChild.clientWidth, height: 300 });
    const plot = new uPlot({
      ...size(), series, bands,
      padding: [10, 10, 0, 0],
      cursor: { sync: { key: group }, drag: { x: false } },
      scales: {
        x: { time: false, range: [0, total] },
        y: chart.unit === "MICROS" ? { distr: 3 } : { range: (_, __, most) => [0, 1.05 * most || 1] },
      },
      axes: [{ ...axis, label: "seconds since the load began" }, { ...axis, size: 80, values: (_, ticks) => ticks.map(tick => tick == null ? "" : text(tick)) }],
      hooks: { drawClear: [drawn => shade(drawn, chart.shade, perBucket)] },
    }, data, figure);
    new ResizeObserver(() => plot.setSize(size())).observe(figure);
    return plot;
  }

  const plots = [...document.querySelectorAll("section")].flatMap((section, group) =>
    [...section.querySelectorAll("figure.chart")].map(figure => draw(figure, group)));
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => plots.forEach(plot => plot.redraw(false, true)));
  document.querySelectorAll(".keys button").forEach(button =>
    button.addEventListener("click", () => {
      const show = button.getAttribute("aria-pressed") !== "true";
      button.setAttribute("aria-pressed", String(show));
      plots.forEach(plot => plot.series.forEach((line, index) => line.label === button.textContent && plot.setSeries(index, { show })));
    }));
})();
