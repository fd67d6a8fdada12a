using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Smr.Events;
using Akka.Smr.Observability;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Observability;

/// <summary>Checks the manual, the Grafana dashboard and the Prometheus rules against the instruments that the packages publish.</summary>
public sealed class MetricNamesTests
{
    private const string ReferencePage = "../reference/metrics.md";

    private static readonly List<Instrument> Instruments = Published();

    [Fact]
    public void Manual_lists_exactly_the_published_instruments_with_their_types()
    {
        var listed = Regex.Matches(Read(ReferencePage), @"^\| (`smr\..*?) \| (counter|gauge|histogram) \|", RegexOptions.Multiline)
            .SelectMany(row => Regex.Matches(row.Groups[1].Value, "`(.*?)`").Select(name => $"{name.Groups[1]} {row.Groups[2]}"));

        Assert.Equal(Instruments.Select(instrument => $"{instrument.Name} {TypeOf(instrument)}").Order(), listed.Order());
    }

    [Fact]
    public void Alert_rules_use_only_published_metrics_and_documented_labels() => AssertKnown(Read("monitoring/prometheus-alerts.yml"));

    [Fact]
    public void Grafana_dashboard_uses_only_published_metrics_and_documented_labels()
    {
        var dashboard = Read("monitoring/grafana-dashboard.json");

        Assert.NotEmpty(JsonNode.Parse(dashboard)!["panels"]!.AsArray());
        AssertKnown(dashboard);
    }

    private static void AssertKnown(string text)
    {
        var labels = Regex.Matches(Read(ReferencePage), @"`(smr\.[a-z_]+)`").Select(tag => tag.Groups[1].Value)
            .Except(Instruments.Select(instrument => instrument.Name)).Select(tag => tag.Replace('.', '_'));
        var used = Regex.Matches(text, @"\bsmr_\w+").Select(name => name.Value).Distinct().ToList();

        Assert.Contains("smr_requests_total", used);
        Assert.Empty(used.Except(Instruments.SelectMany(PrometheusNames)).Except(labels));
    }

    /// <summary>The names as OpenTelemetry exports them: with the unit unless the name ends in it, and a suffix for the type.</summary>
    private static string[] PrometheusNames(Instrument instrument)
    {
        var name = instrument.Name.Replace('.', '_');
        var unit = instrument.Unit switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            null or "" or ['{', .., '}'] => "",
            _ => throw new NotSupportedException($"Add the Prometheus suffix of the unit {instrument.Unit} of {instrument.Name}."),
        };
        name += name.EndsWith(unit, StringComparison.Ordinal) ? "" : unit;
        return TypeOf(instrument) switch
        {
            "counter" => [$"{name}_total"],
            "histogram" => [$"{name}_bucket", $"{name}_sum", $"{name}_count"],
            _ => [name],
        };
    }

    private static string TypeOf(Instrument instrument) =>
        instrument.GetType().Name.Split('`')[0].Replace("Observable", "", StringComparison.Ordinal).ToLowerInvariant();

    // Each class of metrics creates its instruments when it is first used.
    private static List<Instrument> Published()
    {
        var types = new[] { typeof(Smr), typeof(SmrEvents), typeof(RegionClient) }.SelectMany(type => type.Assembly.GetTypes());
        foreach (var type in types.Where(type => type.Name.EndsWith("Metrics", StringComparison.Ordinal)))
            RuntimeHelpers.RunClassConstructor(type.TypeHandle);
        var instruments = new ConcurrentBag<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => instruments.Add(instrument) };
        listener.Start();
        return [.. instruments.Where(instrument => instrument.Meter.Name == SmrMetrics.MeterName)];
    }

    private static string Read(string path, [CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../docs/operations", path));
}
