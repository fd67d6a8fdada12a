using Akka.Actor;
using Akka.Smr.Retries;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// Repeats a call until it succeeds or fails permanently. The proxy retries one request until <c>request-timeout</c>. This loop is for
/// callers that must outlast a longer outage.
/// </summary>
/// <param name="wait">Waits after a failure. It must use virtual time in a simulation. An exception from it ends the loop.</param>
[ExtensionApi]
internal sealed class RetryLoop(Func<Exception, CancellationToken, Task> wait)
{
    private readonly Task? _termination;

    /// <summary>Creates a loop with a constant delay between its attempts. It ends when the actor system has terminated.</summary>
    public RetryLoop(ActorSystem system, TimeSpan delay)
        : this((_, cancellationToken) => new TaskClock(system).Delay(delay, cancellationToken)) =>
        _termination = system.WhenTerminated;

    /// <summary>Selects further failures to retry, besides the transient ones. Only an idempotent call may add unknown outcomes.</summary>
    public Predicate<Exception> AlsoAfter { get; init; } = static _ => false;

    /// <summary>A condition for each retry, such as a deadline. Once it is false, the caller gets the last failure.</summary>
    public Func<bool> While { get; init; } = static () => true;

    public async Task<T> Run<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (Exception failure) when ((failure.IsTransient() || AlsoAfter(failure)) && _termination?.IsCompleted != true && While())
            {
                await wait(failure, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public Task Run(Func<Task> call, CancellationToken cancellationToken) => Run(
        async () =>
        {
            await call().ConfigureAwait(false);
            return Done.Instance;
        },
        cancellationToken);
}
