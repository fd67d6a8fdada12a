using System.Collections.Concurrent;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Rollouts;

/// <summary>
/// Waits until groups and regions serve this node. The proof is a linearizable read that runs no handler, so it needs a leader, a majority
/// and a working route from this node. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class ServiceWait(Smr smr)
{
    private const string ProbeKey = "akka.smr.wait-until-serving";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<string, Func<CancellationToken, Task<string?>>> _regions = new(StringComparer.Ordinal);

    /// <summary>The names of the started groups outside regions, and of the started regions, sorted.</summary>
    public IReadOnlyList<string> Names => [.. smr.GroupsOutsideRegions.Union(_regions.Keys).Order(StringComparer.Ordinal)];

    /// <summary>Those of the <see cref="Names"/> that have a replica on this node.</summary>
    public IEnumerable<string> HostedNames =>
        smr.Groups.Where(static group => group.HasReplica).Select(group => smr.Names.RegionOf(group.Name) ?? group.Name).Distinct();

    /// <summary>Adds a region. Its probe returns the reason why it does not serve, or null.</summary>
    public void AddRegion(string region, Func<CancellationToken, Task<string?>> probe) => _regions[region] = probe;

    /// <inheritdoc cref="Smr.WaitUntilServing(string, TimeSpan?, CancellationToken)" />
    public Task For(IReadOnlyList<string> names, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var limit = timeout ?? DefaultTimeout;
        if (limit != Timeout.InfiniteTimeSpan && (limit <= TimeSpan.Zero || limit > MaxTimeout))
        {
            throw new ArgumentOutOfRangeException(
                nameof(timeout), timeout, "The timeout must be positive and at most 30 days, or Timeout.InfiniteTimeSpan.");
        }

        if (names.FirstOrDefault(name => !_regions.ContainsKey(name) && smr.FindClient(name) is null) is { } unknown)
        {
            throw new InvalidOperationException(
                $"No group or region \"{unknown}\" was started on this node, which has [{string.Join(", ", Names)}]. Start it, at least "
                + "as a proxy, before you wait for it.");
        }

        return ForAll(names, limit, cancellationToken);
    }

    private async Task ForAll(IReadOnlyList<string> names, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var wait = limit == Timeout.InfiniteTimeSpan
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken)
            : new TaskClock(smr.System).Timeout(limit, cancellationToken);
        var obstacles = await Task.WhenAll(names.Select(name => ForOne(name, wait.Token))).ConfigureAwait(false);
        if (Array.FindIndex(obstacles, static obstacle => obstacle is not null) is var failed and >= 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new TimeoutException(
                FormattableString.Invariant($"\"{names[failed]}\" does not serve after {limit.TotalSeconds} s: {obstacles[failed]}"));
        }
    }

    /// <summary>Returns null once a group or region serves, or the last obstacle if the wait ends before that.</summary>
    private async Task<string?> ForOne(string name, CancellationToken wait)
    {
        var last = "No request was answered. Check that all members have been started, and can reach each other.";
        try
        {
            while (await Probe(name, wait).ConfigureAwait(false) is { } obstacle)
            {
                wait.ThrowIfCancellationRequested();
                if (smr.System.WhenTerminated.IsCompleted)
                    throw new SmrRejectedException(SmrRejection.Unavailable, $"The actor system has terminated before \"{name}\" served.");
                last = obstacle;
                await new TaskClock(smr.System).Delay(RetryInterval, wait).ConfigureAwait(false);
            }

            return null;
        }
        catch (OperationCanceledException)
        {
            return last;
        }
    }

    private async Task<string?> Probe(string name, CancellationToken wait)
    {
        try
        {
            if (_regions.TryGetValue(name, out var region) && await region(wait).ConfigureAwait(false) is { } obstacle)
                return obstacle;
            return smr.FindClient(name) is { } group ? await ProbeGroup(group, wait).ConfigureAwait(false) : null;
        }
        catch (SmrRejectedException rejected)
        {
            return rejected.Message;
        }
    }

    private async Task<string?> ProbeGroup(SmrClient group, CancellationToken wait)
    {
        var own = smr.HasReplica(group.Group) ? await group.Status(wait).ConfigureAwait(false) : null;

        // A validator's replica takes its requests from the Byzantine protocol, and not from a proxy.
        if (own is { Validators: not null })
            return own.IsHealthy ? null : own.Fault ?? $"Its replica is {own.Role}.";
        var read = await group.LookUpKey(ProbeKey, wait).ConfigureAwait(false);
        return read.IsDone ? null : read.Detail ?? $"A read has the outcome {read.Outcome}.";
    }
}
