using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Writes a region's log on one node. It collects the notices of the local replicas for a short time, and logs one line for all shards to
/// which the same happened. It also logs the changes of the plan.
/// </summary>
internal sealed class RegionLog(string region) : TimerActor
{
    private const int MaxRanges = 12;

    /// <summary>Long enough for the elections that follow the loss of a node.</summary>
    private static readonly TimeSpan CollectFor = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly PlanChanges _changes = new();
    private readonly OrderedDictionary<(LogLevel Level, string Text), SortedSet<int>> _collected = [];

    /// <summary>Creates the actor. It is subscribed at once, so that it misses no notice of a replica that starts afterwards.</summary>
    public static IActorRef Start(ExtendedActorSystem system, RegionSettings settings)
    {
        var name = settings.Name;
        var log = system.SystemActorOf(Props.Create(() => new RegionLog(name)).OnDispatcherOf(settings.Group), $"smr-log-{name}");
        system.EventStream.Subscribe(log, typeof(ShardNotice));
        return log;
    }

    /// <summary>Lists shards briefly, as in "shard 3" or "5 shards (1-3, 7, 9)".</summary>
    public static string Describe(IReadOnlyCollection<int> ascending)
    {
        var ranges = new List<(int First, int Last)>();
        foreach (var shard in ascending)
        {
            if (ranges.Count > 0 && ranges[^1].Last == shard - 1)
                ranges[^1] = (ranges[^1].First, shard);
            else
                ranges.Add((shard, shard));
        }

        var shown = string.Join(
            ", ",
            ranges.Take(MaxRanges).Select(static range => range.First == range.Last ? $"{range.First}" : $"{range.First}-{range.Last}"));
        return ascending.Count == 1 ? $"shard {shown}" : $"{ascending.Count} shards ({shown}{(ranges.Count > MaxRanges ? ", ..." : "")})";
    }

    protected override void PostStop() => Write();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ShardNotice notice:
                if (ShardOf(notice.Group) is { } shard)
                    Collect(shard, notice.Level, notice.Text);
                break;
            case PlanApplied applied:
                foreach (var (group, text) in _changes.To(applied.Plan))
                {
                    if (group is { } number)
                        Collect(number, LogLevel.InfoLevel, text);
                    else
                        _log.Info("Region {0}: {1}", region, text);
                }

                break;
            case Signal.WriteDue:
                Write();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private int? ShardOf(string group) =>
        group.LastIndexOf('.') == region.Length && group.StartsWith(region, StringComparison.Ordinal)
            ? int.Parse(group.AsSpan(region.Length + 1), CultureInfo.InvariantCulture)
            : null;

    private void Collect(int shard, LogLevel level, string text)
    {
        if (!_log.IsEnabled(level))
            return;
        if (!_collected.TryGetValue((level, text), out var shards))
            _collected[(level, text)] = shards = [];
        shards.Add(shard);
        if (!Timers.IsTimerActive(Signal.WriteDue))
            Timers.StartSingleTimer(Signal.WriteDue, CollectFor);
    }

    private void Write()
    {
        foreach (var ((level, text), shards) in _collected)
            _log.Write(level, "Region {0}, {1}: {2}", region, Describe(shards), text);
        _collected.Clear();
    }

    /// <summary>The plan that this node now follows.</summary>
    internal sealed record PlanApplied(RegionPlan Plan) : INoSerializationVerificationNeeded;

    private enum Signal
    {
        WriteDue,
    }
}
