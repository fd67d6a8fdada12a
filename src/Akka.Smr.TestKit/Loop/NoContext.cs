namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// Runs code without a synchronization context. Continuations of tasks that the loop completes must run inline in the loop, not where a
/// test runner would post them.
/// </summary>
internal static class NoContext
{
    public static T Call<T>(Func<T> call)
    {
        var outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return call();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }
}
