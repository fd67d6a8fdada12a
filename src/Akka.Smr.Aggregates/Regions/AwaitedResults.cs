using Akka.Smr.Retries;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Turns the results of requests into values or exceptions.</summary>
internal static class AwaitedResults
{
    /// <summary>Returns the value of a request that has succeeded, and throws otherwise.</summary>
    public static async Task<T> ValueOrThrow<T>(this Task<SmrResult<T>> request, CancellationToken cancellation)
    {
        var result = await request.ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return result.ValueOrThrow();
    }
}
