using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.TestKit.StateMachines;

namespace Akka.Smr.TestKit.Determinism;

/// <summary>What a process must know to run a copy of a state machine: it goes there as bytes.</summary>
/// <param name="Machine">The state machine's type, with its assembly.</param>
/// <param name="Arguments">Those of its constructor.</param>
/// <param name="Config">Of its serializers, as HOCON.</param>
/// <param name="Commands">What it is to do.</param>
/// <param name="After">In which second, since 1970, the first copy was at it: this one begins later.</param>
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
        [.. Many(input, static input => input.ReadBytes(input.ReadInt32()))],
        input.ReadString(),
        [.. Many(input, static input => new Command(input.ReadBytes(input.ReadInt32()), input.ReadBoolean()))],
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
            return UserPayload.Encode(system.Serialization, argument, PayloadUse.State, PayloadFormatVersion.Second);
        }
        catch (Exception unfit)
        {
            throw new ArgumentException(
                $"{machine.Type.Name} can't be made in another process, for its constructor wants a {argument?.GetType().Name}, which does not go there as JSON. Give it plain values. {unfit.Message}", unfit);
        }
    }

    private static void Write(BinaryWriter output, byte[] bytes)
    {
        output.Write(bytes.Length);
        output.Write(bytes);
    }

    private static IEnumerable<T> Many<T>(BinaryReader input, Func<BinaryReader, T> read)
    {
        for (var left = input.ReadInt32(); left > 0; left--)
            yield return read(input);
    }
}
