using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>The input that a child process needs to run a copy of a state machine. It is sent as bytes.</summary>
/// <param name="Machine">The assembly-qualified name of the state machine's type.</param>
/// <param name="Arguments">The constructor arguments.</param>
/// <param name="Config">The serializer configuration, as HOCON.</param>
/// <param name="Commands">The commands to execute.</param>
/// <param name="After">The Unix time in seconds at which the first copy ran. This copy starts in a later second.</param>
internal sealed record CopySpec(string Machine, IReadOnlyList<byte[]> Arguments, string Config, IReadOnlyList<Command> Commands, long After)
{
    public static CopySpec Of(Props machine, Config? config, InMemoryStateMachine first, IReadOnlyList<Command> commands) => new(
        machine.Type.AssemblyQualifiedName!,
        [.. machine.Arguments.Select(argument => Encode(machine, argument, first.System))],
        config?.ToString(includeFallback: true) ?? "",
        commands,
        DateTimeOffset.UtcNow.ToUnixTimeSeconds());

    public static CopySpec Read(BinaryReader input) => new(
        input.ReadString(),
        [.. ReadMany(input, static input => input.ReadBytes(input.ReadInt32()))],
        input.ReadString(),
        [.. ReadMany(input, static input => new Command(input.ReadBytes(input.ReadInt32()), input.ReadBoolean()))],
        input.ReadInt64());

    public void Write(BinaryWriter output)
    {
        output.Write(Machine);
        output.Write(Arguments.Count);
        foreach (var argument in Arguments)
            Write(output, argument);
        output.Write(Config);
        output.Write(Commands.Count);
        foreach (var command in Commands)
        {
            Write(output, command.Message);
            output.Write(command.IsQuery);
        }

        output.Write(After);
    }

    private static byte[] Encode(Props machine, object? argument, ActorSystem system)
    {
        try
        {
            return UserPayload.Encode(system.Serialization, argument, PayloadUse.State, PayloadFormatVersion.Fourth);
        }
        catch (Exception error)
        {
            throw new ArgumentException(
                $"{machine.Type.Name} cannot be created in another process: its constructor argument of type {argument?.GetType().Name} "
                + $"cannot be serialized as JSON. Pass plain values instead. {error.Message}", error);
        }
    }

    private static void Write(BinaryWriter output, byte[] bytes)
    {
        output.Write(bytes.Length);
        output.Write(bytes);
    }

    private static IEnumerable<T> ReadMany<T>(BinaryReader input, Func<BinaryReader, T> read)
    {
        for (var left = input.ReadInt32(); left > 0; left--)
            yield return read(input);
    }
}
