using Akka.Smr.Runtime;
using Akka.Streams;
using Akka.Streams.Stage;

namespace Akka.Smr.Aggregates.Events.Order;

/// <summary>A page of one of a reader's regions.</summary>
internal readonly record struct RegionPage(int Region, FeedMerger Merger, FeedPage Page);

/// <summary>The next events, and the failure that follows them; null for none.</summary>
internal sealed record OrderedBatch(List<OrderedEvent> Events, Exception? Failure);

/// <summary>Runs an <see cref="EventOrder"/>, and asks for a new bound when the consumer waits for an event beyond the last one.</summary>
/// <param name="regions">The number of regions.</param>
/// <param name="survey">Finds the bounds; null to wait for none.</param>
/// <param name="seen">Gets the stamps that were read, so that a command which an event causes comes after it.</param>
internal sealed class OrderStage(int regions, BoundSurvey? survey, SeenStamp seen) : GraphStage<FlowShape<RegionPage, OrderedBatch>>
{
    // A fork may have lost the end that a bound names.
    private static readonly TimeSpan RenewAfter = TimeSpan.FromSeconds(5);

    public override FlowShape<RegionPage, OrderedBatch> Shape { get; } =
        new(new Inlet<RegionPage>("Order.in"), new Outlet<OrderedBatch>("Order.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) => new Logic(Shape, new(regions), survey, seen);

    private sealed class Logic : TimerGraphStageLogic
    {
        private readonly FlowShape<RegionPage, OrderedBatch> _shape;
        private readonly EventOrder _order;
        private readonly BoundSurvey? _survey;
        private Action<Task<OrderBound>>? _onBound;
        private OrderBound _bound;
        private OrderObstacle _obstacle;
        private bool _isSurveying;
        private bool _hasReportedUnread;

        public Logic(FlowShape<RegionPage, OrderedBatch> shape, EventOrder order, BoundSurvey? survey, SeenStamp seen)
            : base(shape)
        {
            (_shape, _order, _survey) = (shape, order, survey);
            _bound = survey is null ? OrderBound.Unlimited : OrderBound.None;
            SetHandler(shape.Outlet, onPull: Advance);

            // Each feed has one page here at most, so the input needs no backpressure.
            SetHandler(shape.Inlet, onPush: () =>
            {
                var (region, merger, page) = Grab(shape.Inlet);
                order.Add(region, merger, page);
                seen.Observe(order.Newest);
                Pull(shape.Inlet);
                Advance();
            });
        }

        public override void PreStart() => Pull(_shape.Inlet);

        protected override void OnTimer(object timerKey)
        {
            if (_obstacle != OrderObstacle.UnreadFeed)
                return;
            ReportUnread();
            Survey();
        }

        /// <summary>The new shard of a split has no reader, and so no outage, until the plan shows it as used.</summary>
        private void ReportUnread() => _hasReportedUnread = _survey?.ReportUnread(_order.UnreadFeeds(_bound)) == true;

        private void Advance()
        {
            if (_hasReportedUnread)
                ReportUnread();
            if (!IsAvailable(_shape.Outlet))
                return;
            var ready = new List<OrderedEvent>();
            _obstacle = _order.Take(_bound, ready);
            if (ready.Count > 0 || _order.Failure is not null)
                Push(_shape.Outlet, new OrderedBatch(ready, _order.Failure));

            // A survey that has given up the order tries again while events pass.
            if (_obstacle == OrderObstacle.Bound || (ready.Count > 0 && ReferenceEquals(_bound, OrderBound.Unlimited)))
                Survey();
            else if (_obstacle == OrderObstacle.UnreadFeed && !IsTimerActive(_order))
                ScheduleOnce(_order, RenewAfter);
        }

        private void Survey()
        {
            if (_survey is null || _isSurveying)
                return;
            _isSurveying = true;
            _ = _survey.Reach(_order.Newest).ContinueWith(
                _onBound ??= GetAsyncCallback<Task<OrderBound>>(OnBound),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }

        private void OnBound(Task<OrderBound> found)
        {
            // The same token ends the stream.
            if (found.IsCanceled)
                return;
            var result = Util.Result.FromTask(found);
            if (!result.IsSuccess)
            {
                FailStage(result.Exception);
                return;
            }

            _isSurveying = false;
            _bound = result.Value!;
            Advance();
        }
    }
}
