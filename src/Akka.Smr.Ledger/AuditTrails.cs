using Akka.Persistence.Query;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Events;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;
using Google.Protobuf;

namespace Akka.Smr.Ledger;

/// <summary>Makes each event of a group or region an entry of a ledger, exactly once.</summary>
/// <remarks>
/// The ledger stores one position for each source, so make the same call on several nodes for availability. A subscription retains the
/// events that the ledger lacks. If the source has deleted some, or has lost recorded ones in a restore, an entry records that gap.
/// </remarks>
public static class AuditTrails
{
    /// <summary>Appends the events that a group publishes, in order. The task ends only with the cancellation or a failure.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="group">The group, which this node must have started, if only as a proxy.</param>
    /// <param name="encode">Returns the bytes of an event, always the same. Include its number to tell equal events apart.</param>
    /// <param name="salt">Returns random bytes from the event, to append only a <see cref="LedgerEntry.SaltedHash"/>.</param>
    /// <param name="cancellationToken">Stops this node's copying.</param>
    public static Task Follow(
        this LedgerClient ledger, string group, Func<EventEnvelope, byte[]> encode, Func<EventEnvelope, byte[]>? salt = null,
        CancellationToken cancellationToken = default) =>
        Start(ledger, SourceOf(ledger, group, isRegion: false), static read => (EventEnvelope)read, encode, salt, cancellationToken);

    /// <summary>Like <see cref="Follow"/>, for a region. Without a salt, the region's purge names the ledger as out of its reach.</summary>
    public static Task FollowRegion(
        this LedgerClient ledger, string region, Func<AggregateEvent, byte[]> encode, Func<AggregateEvent, byte[]>? salt = null,
        CancellationToken cancellationToken = default) => Start(
        ledger, SourceOf(ledger, region, isRegion: true), static read => ((RegionEvent)read).Happened, encode, salt, cancellationToken);

    /// <summary>Returns the proof of an event's entry: its bytes, or their salted hash. It is null while the ledger lacks it.</summary>
    public static async Task<LedgerProof?> ProveEvent(
        this LedgerClient ledger, ReadOnlyMemory<byte> entry, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        var query = new FindEvent { Leaf = ByteString.CopyFrom(Merkle.Leaf(entry.Span)) };
        if (await new TreeReader(ledger.Calls, cancellationToken).Latest<EntryIndex>(query).ConfigureAwait(false) is not { } found)
            return null;
        var (stored, proof) = await ledger.Prove(found.Index, cancellationToken).ConfigureAwait(false);
        return entry.Span.SequenceEqual(stored) ? proof : null;
    }

    /// <summary>Removes the subscription from a group or region that no node follows any more. The entries stay.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="source">The group or region.</param>
    /// <param name="omitFromPurges">Accepts that a region's purges no longer name a ledger that has its unhashed events.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidOperationException">The ledger has such events, and that is not accepted.</exception>
    public static async Task Unfollow(
        this LedgerClient ledger, string source, bool omitFromPurges = false, CancellationToken cancellationToken = default)
    {
        var events = SourceOf(ledger, source, isRegion: false);
        events = events with { IsRegion = events.Smr.Groups.All(group => group.Name != source) };
        foreach (var (_, feed) in events.IsRegion && !omitFromPurges ? await events.Feeds(cancellationToken).ConfigureAwait(false) : [])
        {
            if (!(await feed.ProbeFeed(SubscriptionOf(ledger, isHashed: false), cancellationToken).ConfigureAwait(false)).IsNewSubscription)
            {
                throw new InvalidOperationException(
                    $"The ledger \"{ledger.Name}\" keeps the events of \"{source}\" for ever, but purges would no longer name it. "
                    + $"Record that elsewhere, and pass {nameof(omitFromPurges)}: true.");
            }
        }

        await EventExport.Unsubscribe(events, SubscriptionOf(ledger, isHashed: true), cancellationToken).ConfigureAwait(false);
        await EventExport.Unsubscribe(events, SubscriptionOf(ledger, isHashed: false), cancellationToken).ConfigureAwait(false);
    }

    private static ExportSource SourceOf(LedgerClient ledger, string name, bool isRegion)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new ExportSource(Smr.Get(ledger.Calls.System), name, isRegion);
    }

    private static string SubscriptionOf(LedgerClient ledger, bool isHashed) =>
        isHashed ? CopySubscription.NameForHashes($"ledger {ledger.Name}") : CopySubscription.NameOf($"ledger {ledger.Name}");

    private static Task Start<T>(
        LedgerClient ledger, ExportSource source, Func<object, T> unwrap, Func<T, byte[]> encode, Func<T, byte[]>? salt,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(encode);
        var (name, subscription) = ($"{(source.IsRegion ? "region" : "group")} {source.Name}", SubscriptionOf(ledger, salt is not null));
        var sink = new EventSink(ledger.Calls, name, read =>
        {
            var bytes = encode(unwrap(read)) ?? throw new InvalidOperationException("The encoder has returned null. Encode every event.");
            return salt is null ? bytes : LedgerEntry.SaltedHash(salt(unwrap(read)), bytes);
        });
        var named = source with { Options = new EventStreamOptions { Name = subscription } };
        return new EventExport(named, subscription, sink) { AcceptsLoss = true }.Run(cancellation);
    }
}
