using Akka.Actor;
using Akka.Persistence;

namespace Kiosk;

/// <summary>Recovers from the journal, persists one key unless it was the last one, replies with their number, and stops.</summary>
public sealed class Visits : ReceivePersistentActor
{
    private string? _last;
    private int _count;

    public Visits()
    {
        Recover<string>(Add);
        Command<string>(key => key == _last, _ => Finish());
        Command<string>(key => Persist(key, stored =>
        {
            Add(stored);
            Finish();
        }));
    }

    public override string PersistenceId => "visits";

    private void Add(string key)
    {
        _last = key;
        _count++;
    }

    private void Finish()
    {
        Sender.Tell(new Balance(_count));
        Context.Stop(Self);
    }
}
