using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Persistence.Tests.Manual;

public sealed class Wallet : ReceivePersistentActor
{
    private int _balance;

    public Wallet(string id)
    {
        PersistenceId = id;
        Command<int>(amount => Persist(amount, added => Sender.Tell(_balance += added)));
        Recover<int>(added => _balance += added);
    }

    public override string PersistenceId { get; }
}
