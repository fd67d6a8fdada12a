using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Storage.Journal;

/// <summary>Writes through the <see cref="RecordsActor"/>, which works with every Akka.Persistence journal.</summary>
internal sealed class PersistentRecordWriter(IActorRef recordsActor, IActorRef replica) : IRecordWriter
{
    public void Write(WriteRecord write) => recordsActor.Tell(write, replica);

    public void OnWritten()
    {
    }

    public void Trim(LogIndex covered) => recordsActor.Tell(new TrimJournal(covered), replica);

    public void Locate(LocateRecords request) => recordsActor.Tell(request, replica);

    public void Purge(PurgeFiles request) => recordsActor.Tell(request, replica);
}
