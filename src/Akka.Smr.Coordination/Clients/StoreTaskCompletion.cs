using Akka.Smr.Clients;
using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Converts the outcome of a store request and completes a task with it.</summary>
internal sealed class StoreTaskCompletion<TAnswer, TResult>(Promise<TResult> promise, Func<TAnswer, long, TResult> read) : RequestCompletion
    where TAnswer : class
{
    public override Type Expected => typeof(TAnswer);

    /// <summary>Invoked instead of failing the task if the store refuses a write because a node has cached the keys.</summary>
    public Action<Exception>? IfCached { get; init; }

    /// <summary>Advanced to the result's index before the task completes.</summary>
    public SeenIndex? Seen { get; init; }

    public override void Answer(in SmrResult<object?> result)
    {
        Seen?.Advance(result.Index);
        try
        {
            var typed = Results.OfType(result, typeof(TAnswer));
            if (typed.IsDone)
                promise.TrySetResult(read((TAnswer)typed.Value!, typed.Index));
            else if (StoreFailure.Of(typed) is StoreRefusedException { Code: StoreError.Cached } cached && IfCached is { } recall)
                recall(cached);
            else
                promise.SetException(StoreFailure.Of(typed));
        }
        catch (Exception unreadable)
        {
            // An exception would crash the proxy, and the caller would wait forever.
            promise.SetException(unreadable);
        }
    }
}
