using Akka.Streams;
using Akka.Streams.Stage;

namespace Akka.Smr.Events;

/// <summary>
/// Measures a stream's lag. It holds the next event until the consumer asks for it, so the lag keeps growing while the consumer is stuck.
/// </summary>
/// <param name="smr">The extension of the reader's node.</param>
/// <param name="group">The name of the group or region.</param>
/// <param name="startedGroup">A group on this node, from which the node's name is taken.</param>
/// <param name="name">The stream's name.</param>
/// <param name="publishedAt">Returns an event's publication time in UTC ticks.</param>
/// <param name="backlog">Written by the stream's readers, and by a consumer that collects batches.</param>
internal sealed class LagStage<T>(Smr smr, string group, string startedGroup, string name, Func<T, long> publishedAt, ReaderBacklog backlog)
    : GraphStage<FlowShape<(T? Event, Exception? Failure), (T? Event, Exception? Failure)>>
    where T : class
{
    public override FlowShape<(T? Event, Exception? Failure), (T? Event, Exception? Failure)> Shape { get; } =
        new(new Inlet<(T? Event, Exception? Failure)>("Lag.in"), new Outlet<(T? Event, Exception? Failure)>("Lag.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) => new Logic(this, publishedAt);

    private ProjectionMetrics? StartMetrics() => backlog.IsReportedByConsumer
        ? null
        : new(group, smr.Groups.First(started => started.Name == startedGroup).Node, name, smr.System.Scheduler, () => backlog.Since);

    private sealed class Logic : InAndOutGraphStageLogic
    {
        private readonly LagStage<T> _stage;
        private readonly Func<T, long> _publishedAt;
        private ProjectionMetrics? _metrics;
        private (T? Event, Exception? Failure)? _next;

        public Logic(LagStage<T> stage, Func<T, long> publishedAt)
            : base(stage.Shape)
        {
            (_stage, _publishedAt) = (stage, publishedAt);
            SetHandler(stage.Shape.Inlet, this);
            SetHandler(stage.Shape.Outlet, this);
        }

        public override void PreStart()
        {
            _metrics = _stage.StartMetrics();
            Pull(_stage.Shape.Inlet);
        }

        public override void PostStop() => _metrics?.Dispose();

        public override void OnPush()
        {
            _next = Grab(_stage.Shape.Inlet);
            _metrics?.Waiting(_next.Value.Event is { } happened ? _publishedAt(happened) : 0);
            if (IsAvailable(_stage.Shape.Outlet))
                OnPull();
        }

        public override void OnPull()
        {
            if (_next is not { } next)
                return;
            _next = null;
            _metrics?.Delivered();
            Push(_stage.Shape.Outlet, next);
            if (IsClosed(_stage.Shape.Inlet))
                CompleteStage();
            else
                Pull(_stage.Shape.Inlet);
        }

        public override void OnUpstreamFinish()
        {
            if (_next is null)
                CompleteStage();
        }
    }
}
