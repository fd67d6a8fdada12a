using Akka.Streams;
using Akka.Streams.Stage;
using Akka.Util;

namespace Akka.Smr.Topics.Consumers;

/// <summary>
/// Emits the pages of an asynchronous sequence, and cancels it when the stream stops. No result passes through the thread pool, so the
/// stream can run in a simulation.
/// </summary>
internal sealed class PageSource<T>(Func<CancellationToken, IAsyncEnumerable<T>> pages) : GraphStage<SourceShape<T>>
{
    public override SourceShape<T> Shape { get; } = new(new Outlet<T>("Pages.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) =>
        new Logic(Shape, pages, new CancellationTokenSource());

    private sealed class Logic : GraphStageLogic
    {
        private readonly CancellationTokenSource _stopped;
        private Action<Task<bool>>? _onResult;

        public Logic(SourceShape<T> shape, Func<CancellationToken, IAsyncEnumerable<T>> create, CancellationTokenSource stopped)
            : base(shape)
        {
            _stopped = stopped;
            var pages = create(stopped.Token).GetAsyncEnumerator();
            SetHandler(shape.Outlet, onPull: () => _ = pages.MoveNextAsync().AsTask().ContinueWith(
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

        public override void PostStop() => _stopped.Cancel();
    }
}
