using Akka.Streams;
using Akka.Streams.Stage;
using Akka.Util;

namespace Akka.Smr.Topics.Consumers;

/// <summary>
/// Emits the pages of an asynchronous sequence, and cancels it when the stream stops. No result passes through the thread pool, so the
/// stream can run in a simulation.
/// </summary>
/// <param name="pages">Creates the sequence. Once the token is cancelled, the function tells whether the stream has failed.</param>
internal sealed class PageSource<T>(Func<Func<bool>, CancellationToken, IAsyncEnumerable<T>> pages) : GraphStage<SourceShape<T>>
{
    public override SourceShape<T> Shape { get; } = new(new Outlet<T>("Pages.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) =>
        new Logic(Shape, pages, new CancellationTokenSource());

    private sealed class Logic : GraphStageLogic
    {
        private readonly CancellationTokenSource _stopped;
        private Action<Task<bool>>? _onResult;
        private volatile bool _hasFailed;
        private bool _isCancelled;

        public Logic(SourceShape<T> shape, Func<Func<bool>, CancellationToken, IAsyncEnumerable<T>> create, CancellationTokenSource stopped)
            : base(shape)
        {
            _stopped = stopped;
            var pages = create(() => _hasFailed, stopped.Token).GetAsyncEnumerator();
            SetHandler(shape.Outlet, onDownstreamFinish: OnCancelled, onPull: () => _ = pages.MoveNextAsync().AsTask().ContinueWith(
                _onResult ??= GetAsyncCallback<Task<bool>>(OnResult),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default));

            void OnResult(Task<bool> moved)
            {
                if (Result.FromTask(moved) is { IsSuccess: false } failed)
                    FailStage(moved.Exception?.InnerException ?? failed.Exception);
                else if (Result.FromTask(moved).Value)
                    Push(shape.Outlet, pages.Current);
                else
                    CompleteStage();
            }
        }

        public override void PostStop()
        {
            _hasFailed = !_isCancelled;
            _stopped.Cancel();
        }

        private void OnCancelled(Exception? cause)
        {
            _isCancelled = cause is null or SubscriptionWithCancelException.NonFailureCancellation;
            CompleteStage();
        }
    }
}
