using System.Collections.Immutable;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Appends a number, and publishes itself. The padding fills snapshots and chunks of the feed.</summary>
internal sealed record Note(int Number, string Padding = "");

internal sealed record GetNotes;

internal sealed record StartCall;

/// <summary>Records the notes that it receives.</summary>
internal sealed class Notebook : StateMachineActor<ImmutableList<Note>>
{
    public Notebook()
        : base([])
    {
        Command<Note>((notes, note) =>
        {
            Publish(note);
            return (notes.Add(note), notes.Count + 1);
        });
        Command<StartCall>((notes, call) =>
        {
            Effects.Run(call);
            return (notes, 0);
        });
        Command<EffectGivenUp>(static (notes, _) => (notes, null));
        Query<GetNotes>(static (notes, _) => notes.Select(static note => note.Number).ToArray());
        Snapshot<Note>(static notes => notes, [], static (notes, note) => notes.Add(note));
    }
}
