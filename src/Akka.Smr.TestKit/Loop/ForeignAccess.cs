using System.Diagnostics;
using System.Reflection;
using Akka.Actor;

namespace Akka.Smr.TestKit.Loop;

/// <summary>Explains from a thread's stack why it has accessed a world that belongs to another thread.</summary>
internal static class ForeignAccess
{
    private static readonly string?[] Libraries =
        [.. new[] { typeof(object), typeof(ActorSystem), typeof(ForeignAccess) }.Select(static type => PublisherOf(type.Assembly))];

    public static string Explain(StackTrace stack)
    {
        var types = stack.GetFrames().Select(static frame => frame.GetMethod()?.DeclaringType).OfType<Type>().ToList();
        if (types.Exists(static type => (type.DeclaringType ?? type) == typeof(CoordinatedShutdown)))
        {
            return "Akka.NET runs its coordinated shutdown on the thread pool. Call SimulatedNode.Leave instead of CoordinatedShutdown.Run "
                + "or Cluster.Leave.";
        }

        if (types.Exists(static type => !Libraries.Contains(PublisherOf(type.Assembly))))
        {
            return "Look for Task.Delay, Task.Yield, Task.Run or I/O, also in the substitutes of services. These must return completed "
                + "tasks.";
        }

        return "That thread runs no code of the application. If the method below continues a task that the application or a substitute "
            + "has supplied, supply a completed one. If it runs an actor, simulate that actor's dispatcher. Otherwise the simulator does "
            + $"not support this use of {PrivateMembers.Release}: upgrade Akka.Smr.TestKit, or report this message.";
    }

    private static string? PublisherOf(Assembly assembly) => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;
}
