using System.Diagnostics.Metrics;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Events;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

public sealed class ExportLagTests
{
    [Fact]
    public async Task Lag_of_an_export_grows_while_its_sink_holds_a_single_event()
    {
        await using var nodes = new HistoryNodes(more: "history = \"\"").Start(withJournal: false);
        await nodes.Send("a", new Write("first"));
        var sink = new StuckSink();
        var options = new EventStreamOptions { Name = "stuck export" };
        var source = new ExportSource(nodes.Smr, HistoryNodes.Region, IsRegion: true) { Options = options };
        _ = new EventExport(source, "stuck", sink).Run(nodes.Deadline);
        await sink.IsAppending.Task.WaitAsync(nodes.Deadline);

        var (earlier, at) = (LagOf(options.Name), nodes.FirstSystem.Scheduler.Now);
        await Polling.Until("the clock has advanced", () => nodes.FirstSystem.Scheduler.Now > at.AddMilliseconds(20));

        Assert.True(LagOf(options.Name) > earlier);
    }

    /// <summary>Returns the value of <c>smr.projection.lag</c> for a name that only one test uses; null if it has none.</summary>
    internal static double? LagOf(string projection)
    {
        double? found = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, own) =>
        {
            if (instrument.Name == "smr.projection.lag")
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, lag, tags, _) => found = projection.Equals(tags[2].Value) ? lag : found);
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }

    private sealed class StuckSink : IExportSink
    {
        public TaskCompletionSource IsAppending { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Group => "none";

        public Task<ExportState> Load(CancellationToken cancellation) => Task.FromResult(new ExportState([]));

        public Task<ExportState?> Append(ExportState expected, IReadOnlyList<ExportedEvent> events, CancellationToken cancellation)
        {
            IsAppending.TrySetResult();
            return new TaskCompletionSource<ExportState?>().Task.WaitAsync(cancellation);
        }
    }
}
