using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Holds the current command's change to its aggregate until the command is known to have succeeded.</summary>
internal sealed class PendingAggregateUpdate
{
    private string? _id;
    private AggregateRecord? _record;
    private long _imported;

    public AggregateStore? Store { get; set; }

    /// <summary>Stages the aggregate's new record.</summary>
    public void Put(string id, AggregateRecord record) => (_id, _record, _imported) = (id, record, 0);

    /// <summary>Stages the aggregate's removal. It leaves a tombstone if it has imported events.</summary>
    public void Remove(string id, long imported) => (_id, _record, _imported) = (id, null, imported);

    /// <summary>Discards the staged change.</summary>
    public void Clear() => (_id, _record) = (null, null);

    /// <summary>Applies the staged change after the command has succeeded.</summary>
    public void Accept()
    {
        if (_id is null)
            return;
        if (_record is null)
            Store!.Remove(_id);
        else
            Store!.Put(_id, _record);
        if (_imported > 0)
            Store.EndedImports.Add(new EndedImport(_id, _imported));
        Clear();
    }
}
