using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Checks that OpenTelemetry receives the metrics, and traces that span from the caller to the leader.</summary>
[Trait("Category", "Slow")]
public sealed class InstrumentationTests
{
    private static readonly ActivitySource Shop = new("Shop");

    [Fact]
    public async Task A_trace_follows_a_command_from_its_caller_to_where_it_is_applied()
    {
        var spans = new Spans();
        using var tracing = Sdk.CreateTracerProviderBuilder().AddSource(Shop.Name).AddSmrInstrumentation().AddProcessor(spans).Build();
        await using var hosts = new TestHosts(3);
        var first = await hosts.Start(0);
        await hosts.Start(1);
        await hosts.Start(2);
        var outside = await hosts.Start(3);
        await first.UntilReady();
        await outside.UntilReady();

        ActivityTraceId trace;
        using (var purchase = Shop.StartActivity("purchase"))
        {
            trace = purchase!.TraceId;
            await outside.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        }

        var (command, replication) = await Polling.Until(
            "two spans below the caller's", () => Task.FromResult((spans.Find(trace, "smr.command"), spans.Find(trace, "smr.replicate"))),
            pair => pair is (not null, not null));
        Assert.Equal(spans.Find(trace, "purchase")!.SpanId, command!.ParentSpanId);
        Assert.Equal(command.SpanId, replication!.ParentSpanId);
        Assert.Equal(command.GetTagItem("smr.index"), replication.GetTagItem("smr.index"));
    }

    [Fact]
    public async Task Startup_activity_is_not_the_parent_of_later_commands()
    {
        var spans = new Spans();
        using var tracing = Sdk.CreateTracerProviderBuilder().AddSource(Shop.Name).AddSmrInstrumentation().AddProcessor(spans).Build();
        await using var hosts = new TestHosts(1);
        IHost host;
        ActivityTraceId trace;
        using (var start = Shop.StartActivity("start"))
        {
            trace = start!.TraceId;
            host = await hosts.Start(0);
        }

        await host.UntilReady();
        await host.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        Assert.Equal("start", Assert.Single(spans.Of(trace)).OperationName);
    }

    [Fact]
    public async Task Request_and_role_metrics_are_exported()
    {
        var exported = new ConcurrentDictionary<string, bool>();
        using var metrics = Sdk.CreateMeterProviderBuilder().AddSmrInstrumentation()
            .AddReader(new BaseExportingMetricReader(new Names(exported))).Build();
        await using var hosts = new TestHosts(1);
        var host = await hosts.Start(0);
        await host.UntilReady();
        await host.Accounts().Ask<Balance>(new Deposit(10), Polling.DefaultTimeout);
        Assert.True(metrics.ForceFlush());
        Assert.Contains("smr.requests", exported.Keys);
        Assert.Contains("smr.replica.role", exported.Keys);
    }

    private sealed class Spans : BaseProcessor<Activity>
    {
        private readonly ConcurrentQueue<Activity> _ended = new();

        public override void OnEnd(Activity data) => _ended.Enqueue(data);

        public IEnumerable<Activity> Of(ActivityTraceId trace) => _ended.Where(span => span.TraceId == trace);

        public Activity? Find(ActivityTraceId trace, string name) => Of(trace).FirstOrDefault(span => span.OperationName == name);
    }

    private sealed class Names(ConcurrentDictionary<string, bool> exported) : BaseExporter<Metric>
    {
        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
                exported[metric.Name] = true;
            return ExportResult.Success;
        }
    }
}
