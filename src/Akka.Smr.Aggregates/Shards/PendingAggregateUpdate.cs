using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>What the command at hand makes of its aggregate, until it is certain that it has succeeded.</summary>
internal sealed class PendingAggregateUpdate
{
    private string? _id;
    private AggregateRecord? _life;
    private long _imported;

    public AggregateStore? Store { get; set; }

    /// <summary>The aggregate will be like this.</summary>
    public void Put(string id, AggregateRecord life) => (_id, _life, _imported) = (id, life, 0);

    /// <summary>The aggregate will be gone. It leaves a tombstone if it has imported events.</summary>
    public void Remove(string id, long imported) => (_id, _life, _imported) = (id, null, imported);

    /// <summary>Nothing will change.</summary>
    public void Clear() => (_id, _life) = (null, null);

    /// <summary>The command has succeeded.</summary>
    public void Accept()
    {
        if (_id is null)
            return;
        if (_life is null)
            Store!.Remove(_id);
        else
            Store!.Put(_id, _life);
        if (_imported > 0)
            Store.EndedImports.Add(new EndedImport(_id, _imported));
        Clear();
    }
}
