using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>The durable records that must not be deleted yet. Both positions are zero if there are none.</summary>
internal sealed record JournalExtent(RecordPosition First, RecordPosition Last) : ILocalMessage;

/// <summary>A record's number, and the sequence number of its event.</summary>
internal readonly record struct RecordPosition(long Number, long SequenceNr);

/// <summary>Asks the journal's writer for the <see cref="JournalExtent"/>.</summary>
internal sealed record LocateRecords(IActorRef ReplyTo) : ILocalMessage;
