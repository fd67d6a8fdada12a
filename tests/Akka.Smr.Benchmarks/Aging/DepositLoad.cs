using System.Reflection;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Sends the template's account the messages that its HTTP endpoint would send.</summary>
internal class DepositLoad(IServiceProvider host, string group) : AgingLoad(host, group)
{
    private readonly object _deposit = Activator.CreateInstance(Assembly.GetEntryAssembly()!.GetType("SmrApp.Deposit")!, 1m)!;

    private readonly IActorRef _account =
        ((IEnumerable<KeyValuePair<Type, IActorRef>>)host.GetRequiredService(Type.GetType("Akka.Hosting.ActorRegistry, Akka.Hosting")!))
        .Single(static registered => registered.Key.FullName == "SmrApp.Account").Value;

    public override async Task Operate(int number, bool hasKey)
    {
        // A key is as long as a GUID.
        var reply = await _account.Ask<object>(Addressed(number, hasKey ? new SmrKeyedCommand(_deposit, $"{number:D36}") : _deposit));
        if (reply is Status.Failure failure)
            throw failure.Cause;
        if (hasKey && number == 0 && reply.GetType().GetProperty("Value")!.GetValue(reply) is not 1m)
            throw new InvalidOperationException($"The oldest key got {reply} instead of its first reply, a balance of 1.");
    }

    protected virtual object Addressed(int number, object command) => command;
}
