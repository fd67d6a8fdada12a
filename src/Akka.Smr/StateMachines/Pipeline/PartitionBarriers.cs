namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Holds the commands that wait for all earlier commands of their partition.</summary>
internal sealed class PartitionBarriers
{
    private readonly List<(PendingCommand Command, int Partition, int Earlier)> _barriers = [];

    public void Add(PendingCommand command, int partition, int earlier) => _barriers.Add((command, partition, earlier));

    /// <summary>Counts a command that has left the pipeline.</summary>
    public void OnResolved(PendingCommand command)
    {
        for (var i = 0; i < _barriers.Count; i++)
        {
            if (_barriers[i].Partition == command.Queue?.Partition && command.Number < _barriers[i].Command.Number)
                _barriers[i] = _barriers[i] with { Earlier = _barriers[i].Earlier - 1 };
        }
    }

    /// <summary>Removes and returns the first command that no longer waits; null if there is none.</summary>
    public PendingCommand? TakeReleased()
    {
        var index = _barriers.FindIndex(static barrier => barrier.Earlier == 0);
        if (index < 0)
            return null;
        var released = _barriers[index].Command;
        _barriers.RemoveAt(index);
        return released;
    }
}
