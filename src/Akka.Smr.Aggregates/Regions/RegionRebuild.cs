using System.Runtime.CompilerServices;
using System.Text;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Drives one rebuild from the caller's node. The cluster stores nothing about it, because every step can be repeated.</summary>
internal sealed class RegionRebuild
{
    private const int AggregatesAtOnce = 16;

    // The time for which one command may hold back those of its aggregate. It doubles while the history lags.
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPatience = TimeSpan.FromSeconds(2);

    // The time for which a failover, a handover or a lagging history is waited for.
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly Smr _smr;
    private readonly RegionExtension.Running _region;
    private readonly IHistoryReader _history;
    private readonly RebuildOptions _options;
    private readonly RebuildAggregate _command;
    private readonly TaskClock _clock;
    private volatile bool _wasAccepted;

    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public RegionRebuild(Smr smr, string region, int version, RebuildOptions? options)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        _smr = smr;
        _region = RegionExtension.Of(smr.System).Find(region) ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));
        _history = _region.HistoryReader;
        _options = options ?? new RebuildOptions();
        _command = new RebuildAggregate(version, FirstPatience)
        {
            Writes = !_options.DryRun,
            AcceptsUnverified = _options.AcceptUnverified,
        };
        _clock = new TaskClock(smr.System);
    }

    private string Name => _region.Settings.Name;

    /// <summary>Rebuilds all aggregates after the position in the options. The results have the order of the ids.</summary>
    public IAsyncEnumerable<RebuildResult> All(CancellationToken cancellationToken) =>
        Run(new AggregateIds(_smr, Name) { Retries = NewRetries }.List(_options.After, CancellationToken.None), cancellationToken);

    /// <summary>Rebuilds one aggregate, and shows its states.</summary>
    public Task<RebuildResult> One(string id, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return _options.After is null
            ? Run()
            : throw new ArgumentException("After resumes the rebuild of a whole region. Leave it out for a single aggregate.");

        async Task<RebuildResult> Run()
        {
            await WaitForHistory(cancellationToken).ConfigureAwait(false);
            return await Rebuild(id, _command with { ShowsStates = true }, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string? TextOf(byte[]? state) => state is null ? null : Encoding.UTF8.GetString(state);

    private async IAsyncEnumerable<RebuildResult> Run(
        IAsyncEnumerable<string> ids, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await WaitForHistory(cancellationToken).ConfigureAwait(false);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = new Queue<Task<RebuildResult>>();
        try
        {
            await foreach (var id in ids.WithCancellation(ended.Token).ConfigureAwait(false))
            {
                running.Enqueue(Rebuild(id, _command, ended.Token));
                if (running.Count == AggregatesAtOnce
                    && await running.Dequeue().ConfigureAwait(false) is { Outcome: not RebuildOutcome.NotFound } result)
                {
                    yield return result;
                }
            }

            while (running.TryDequeue(out var next))
            {
                if (await next.ConfigureAwait(false) is { Outcome: not RebuildOutcome.NotFound } result)
                    yield return result;
            }
        }
        finally
        {
            await _clock.Cancel(ended).ConfigureAwait(false);
            foreach (Task abandoned in running)
                await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<RebuildResult> Rebuild(string id, RebuildAggregate command, CancellationToken cancellationToken)
    {
        for (var hasFailed = false; ;)
        {
            var reply = await NewRetries().Run(() => Send(id, command, cancellationToken), cancellationToken).ConfigureAwait(false);
            _wasAccepted = true;
            switch (reply.Status)
            {
                case RebuildStatus.Continues:
                    break;
                case RebuildStatus.Scanning:
                    await _clock.Delay(RetryDelay, cancellationToken).ConfigureAwait(false);
                    break;
                case RebuildStatus.Unconfirmed:
                    command = command with { WaitsForHistory = true };
                    break;
                case RebuildStatus.Lagging when command.Patience < MaxPatience:
                    await WaitForHistory(cancellationToken).ConfigureAwait(false);
                    command = command with { Patience = 2 * command.Patience };
                    break;
                case RebuildStatus.Lagging:
                    return new RebuildResult(id, RebuildOutcome.Busy)
                    {
                        Detail = $"The aggregate's last events could not be read within {MaxPatience.TotalSeconds} s. Repeat its rebuild "
                            + "later. If the region has a history, wait until the metric smr.projection.lag of the history is lower.",
                    };
                case RebuildStatus.CommandFailed when !hasFailed:
                    // A leader that has stalled beyond command-async-timeout fails the command too.
                    hasFailed = true;
                    break;
                default:
                    return new RebuildResult(id, reply.Outcome)
                    {
                        Detail = reply.Detail,
                        StateBefore = TextOf(reply.StateBefore),
                        StateAfter = TextOf(reply.StateAfter),
                    };
            }
        }
    }

    /// <summary>Sends one command. Throws if its shard can rebuild no aggregate.</summary>
    private async Task<RebuildReply> Send(string id, RebuildAggregate command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RebuildReply reply;
        try
        {
            reply = await _region.Region.AskWithoutTimeout<RebuildReply>(_smr.System, new ShardingEnvelope(id, command))
                .WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (SmrCommandFailedException failure)
        {
            return new RebuildReply(RebuildStatus.CommandFailed, RebuildOutcome.Failed, failure.Message);
        }

        return reply.Status != RebuildStatus.OtherVersion ? reply : throw Refusal(
            SmrRejection.NotYetHandled,
            $"The rebuild is for version {command.Version}, but {reply.Detail}. Pass the number in the [StateMachineVersion] of the "
            + "deployed class. A shard switches to a version once all its members run it and no state-machine-version-limit "
            + "holds it back.");
    }

    /// <summary>Waits without holding back any aggregate.</summary>
    private async Task WaitForHistory(CancellationToken cancellationToken)
    {
        using var timeout = _clock.Timeout(2 * MaxOutage, cancellationToken);
        try
        {
            await NewRetries().Run(() => _history.WaitUntilCurrent(timeout.Token), timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Refusal(
                SmrRejection.Unavailable,
                $"Its history has not caught up within {2 * MaxOutage.TotalSeconds} s. Resume the rebuild when the metric "
                + "smr.projection.lag of the history is lower.");
        }
    }

    /// <summary>A shard that a split creates during the rebuild needs a moment to reach the version of the others.</summary>
    private RetryLoop NewRetries()
    {
        var startedAt = _clock.Now;
        return new RetryLoop(_smr.System, RetryDelay)
        {
            AlsoAfter = failure => failure is SmrUnknownOutcomeException
                || (_wasAccepted && failure is SmrRejectedException { Reason: SmrRejection.NotYetHandled }),
            While = () => _clock.Now - startedAt < MaxOutage,
        };
    }

    private SmrRejectedException Refusal(SmrRejection reason, string detail) =>
        new(reason, $"The region \"{Name}\" cannot be rebuilt. {detail}");
}
