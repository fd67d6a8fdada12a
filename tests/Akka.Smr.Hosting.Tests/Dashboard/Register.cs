using Akka.Smr.StateMachines;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A state machine that stores one text.</summary>
public sealed class Register : StateMachineActor
{
    private Text _text = new("");

    public Register()
    {
        Command<Text>(text => _text = text);
        Query<Read>(_ => _text);
        Snapshot(() => _text, text => _text = text);
    }
}

public sealed record Text(string Value);

public sealed record Read;
