using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>The entry point of the child process. Only <see cref="OtherProcess"/> starts it.</summary>
internal static class EntryPoint
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    public static void Main(string[] args)
    {
        if (args is [var zone])
            OtherZone.Adopt(zone);

        // Console output of the state machine must not mix with the results written here.
        var output = new BinaryWriter(Console.OpenStandardOutput(), Encoding.UTF8);
        Console.SetOut(Console.Error);
        using var input = new BinaryReader(Console.OpenStandardInput(), Encoding.UTF8);
        if (Console.IsInputRedirected)
            SimulatedWorld.Run(() => RunCopy(CopySpec.Read(input), output));
        else
            Console.Error.WriteLine("This is a library: reference Akka.Smr.TestKit from a test project.");
    }

    private static bool RunCopy(CopySpec spec, BinaryWriter output)
    {
        var config = spec.Config.Length > 0 ? ConfigurationFactory.ParseString(spec.Config) : null;
        var type = Type.GetType(spec.Machine, throwOnError: true)!;
        var serialization = InMemoryStateMachine.StartSystem(new SimulatedWorld(0), config).Serialization;
        var arguments = spec.Arguments.Select(argument => UserPayload.Decode(serialization, argument)!).ToArray();
        var copy = new PerturbedCopy(new InMemoryStateMachine(Props.Create(type, arguments), config), Perturbation.None);

        // Wait for the next second, so that a dependency on a clock with one-second resolution shows.
        while (DateTimeOffset.UtcNow.ToUnixTimeSeconds() <= spec.After)
            Thread.Sleep(PollInterval);
        foreach (var step in copy.Execute(spec.Commands))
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
