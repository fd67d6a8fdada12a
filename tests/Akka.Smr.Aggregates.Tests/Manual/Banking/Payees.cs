using System.Collections.Immutable;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public sealed record AddPayee(Guid Id, string Name);
public sealed record PayeeList(ImmutableSortedDictionary<Guid, string> Names);

public sealed class Payees : StateMachineActor
{
    private PayeeList _list = new(ImmutableSortedDictionary<Guid, string>.Empty);

    public Payees()
    {
        Command<AddPayee>(add => _list = new PayeeList(_list.Names.SetItem(add.Id, add.Name)));
        Snapshot(() => _list, saved => _list = saved);
    }
}
