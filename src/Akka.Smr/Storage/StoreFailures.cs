using Akka.Pattern;

namespace Akka.Smr.Storage;

/// <summary>Examines the exceptions of journals and snapshot stores.</summary>
internal static class StoreFailures
{
    /// <summary>
    /// Returns the outermost exception that matches, or null. The search ends at an open circuit breaker, which wraps the failure of an
    /// earlier call, possibly for another persistence id.
    /// </summary>
    public static Exception? Find(Exception failure, Predicate<Exception> matches)
    {
        for (var cause = failure; cause is not (null or OpenCircuitException); cause = cause.InnerException)
        {
            if (matches(cause))
                return cause;
        }

        return null;
    }
}
