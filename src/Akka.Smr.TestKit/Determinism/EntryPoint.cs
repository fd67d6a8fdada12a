using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>The entry point of the child process. Only <see cref="OtherProcess"/> starts it.</summary>
internal static class EntryPoint
{
    private static readonly TimeSpan Blink = TimeSpan.FromMilliseconds(10);

    public static void Main()
    {
        // Console output of the state machine must not mix with the results written here.
        var output = new BinaryWriter(Console.OpenStandardOutput(), Encoding.UTF8);
        Console.SetOut(Console.Error);
        using var input = new BinaryReader(Console.OpenStandardInput(), Encoding.UTF8);
        if (Console.IsInputRedirected)
            SimulatedWorld.Run(() => Answer(CopySpec.Read(input), output));
        else
            Console.Error.WriteLine("This is a library: reference Akka.Smr.TestKit from a test project.");
    }

    private static bool Answer(CopySpec order, BinaryWriter output)
    {
        var config = order.Config.Length > 0 ? ConfigurationFactory.ParseString(order.Config) : null;
        var type = Type.GetType(order.Machine, throwOnError: true)!;
        var serialization = InMemoryStateMachine.StartSystem(new SimulatedWorld(0), config).Serialization;
        var arguments = order.Arguments.Select(argument => UserPayload.Decode(serialization, argument)!).ToArray();
        var copy = new Copy(new InMemoryStateMachine(Props.Create(type, arguments), config), Perturbation.None);

        // Wait for the next second, so that a dependency on a clock with one-second resolution shows.
        while (DateTimeOffset.UtcNow.ToUnixTimeSeconds() <= order.After)
            Thread.Sleep(Blink);
        foreach (var step in copy.Do(order.Commands))
        {
            output.Write(true);
            output.Write(step.Reply);
            output.Write(step.State);
        }

        output.Write(false);
        output.Flush();
        return true;
    }
}
