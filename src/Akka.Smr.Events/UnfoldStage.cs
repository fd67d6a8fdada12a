using Akka.Streams;
using Akka.Streams.Stage;
using Akka.Util;

namespace Akka.Smr.Events;

/// <summary>
/// Does what <c>Source.UnfoldAsync</c> does, without passing each result through the thread pool. Streams can therefore run in a
/// simulation.
/// </summary>
internal sealed class UnfoldStage<TState, T>(TState first, Func<TState, Task<Option<(TState, T)>>> next) : GraphStage<SourceShape<T>>
{
    public override SourceShape<T> Shape { get; } = new(new Outlet<T>("Unfold.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes) => new Logic(Shape, first, next);

    private sealed class Logic : GraphStageLogic
    {
        private Action<Task<Option<(TState, T)>>>? _onResult;

        public Logic(SourceShape<T> shape, TState state, Func<TState, Task<Option<(TState, T)>>> next)
            : base(shape)
        {
            SetHandler(shape.Outlet, onPull: () => _ = next(state).ContinueWith(
                _onResult ??= GetAsyncCallback<Task<Option<(TState, T)>>>(OnResult),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default));

            void OnResult(Task<Option<(TState, T)>> completed)
            {
                var result = Result.FromTask(completed);
                if (!result.IsSuccess)
                {
                    FailStage(result.Exception);
                }
                else if (result.Value.HasValue)
                {
                    (state, var element) = result.Value.Value;
                    Push(shape.Outlet, element);
                }
                else
                {
                    CompleteStage();
                }
            }
        }
    }
}
