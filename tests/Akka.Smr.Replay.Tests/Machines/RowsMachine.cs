using Akka.Smr.StateMachines;

namespace Akka.Smr.Replay.Tests.Machines;

public sealed record StoreRow(string Key, string Sample);

/// <summary>Stores samples in a table.</summary>
public sealed class RowsMachine : TableStateMachine
{
    public RowsMachine()
    {
        var rows = Table<string, object>("rows");
        Command<StoreRow>(command =>
        {
            rows[command.Key] = Samples.Of(command.Sample);
            return command.Key;
        });
    }
}
