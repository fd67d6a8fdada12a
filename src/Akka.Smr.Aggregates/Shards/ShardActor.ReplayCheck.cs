namespace Akka.Smr.Aggregates.Shards;

/// <content>Support for checking the current code against a backup.</content>
internal sealed partial class ShardActor
{
    /// <summary>Decodes the state of every aggregate and returns their number. A restore alone leaves all of them serialized.</summary>
    public long DecodeAll()
    {
        foreach (var (id, _) in _store.InOrder())
        {
            try
            {
                _store.Find(id);
            }
            catch (Exception thrown)
            {
                throw new InvalidDataException($"Aggregate \"{id}\": {thrown.Message}", thrown);
            }
        }

        return _store.Count;
    }
}
