using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Aggregates that come from other shards, and go to them.</content>
internal sealed partial class ShardActor
{
    // Its objects and its name. With the default limits a shard splits before its table of sessions is full.
    private const int BytesOfSession = 600;

    private readonly HandoverParticipant _slices;

    // Of the aggregate whose turn it is.
    private SlicePast _past = SlicePast.None;
    private long _commands;

    /// <summary>Nothing for a shard that has had no handover: its snapshot and digest are those of replicas that know of none.</summary>
    private SliceOwnership[] Moved => ReferenceEquals(_slices.Holdings, SliceOwnership.Untouched) ? [] : [_slices.Holdings];

    // Before the aggregate's handlers: a proxy goes by the first type that fits, and an aggregate may handle any object.
    private void DeclareHandovers()
    {
        _api.DeclareRedirect(payload => AggregateEnvelopeCodec.SliceOf(payload) is { } slice ? Redirect(slice) : null);
        DeclareOwn<AdvanceHandover>(_slices.Give);
        DeclareOwn<TransferChunk>(_slices.Take);
        DeclareOwn<RefuseLeg>(_slices.Refuse);
        DeclareOwn<GetSliceOwner>(question => new WrongShard(_slices.ShardOf(question.Slice)));
        _api.Declare(new Handler<ReadCargo>(_slices.Read, isQuery: true));
        _api.Declare(new Handler<GetShardStats>(_ => Weigh(), isQuery: true));
    }

    private WrongShard? Redirect(int slice) => _slices.Serves(slice) ? null : new WrongShard(_slices.ShardOf(slice));

    /// <summary>Has index and time be those of an aggregate. Returns the reply for one that is not served here.</summary>
    private WrongShard? Enter(string id)
    {
        var slice = Slices.Of(id);
        _past = _slices.PastOf(slice);
        Apply.Shift = (_past.Index, _past.Ticks);
        return Redirect(slice);
    }

    private ShardStats Weigh()
    {
        var sessions = _api.Sessions;
        var bytes = _store.Weigh() + sessions.ReplyBytes + ((long)sessions.Count * BytesOfSession);
        return new ShardStats(Enumerable.Range(0, Slices.Count).Count(_slices.Serves), _store.Count, bytes, _commands, Apply.ClusterTime);
    }
}
