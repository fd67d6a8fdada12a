using System.Text;
using Akka.Event;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Tests.Serialization;

/// <summary>
/// Base class for tests of types that change between deployments. Two releases of a type cannot have one name in a process, so the tests
/// replace the name in the bytes.
/// </summary>
public abstract class ChangedTypesTest(string config = "") : MachineTest(config)
{
    public static Xunit.TheoryData<int> Formats => [1, 2, 3, 4];

    internal static string Json(ReadOnlyMemory<byte> payload) => Encoding.UTF8.GetString(payload.Span);

    internal static byte[] Replace(byte[] payload, string old, string replacement) =>
        Encoding.UTF8.GetBytes(Json(payload).Replace(old, replacement, StringComparison.Ordinal));

    internal static byte[] Retype<TOld, TNew>(byte[] payload) => Replace(payload, $"{typeof(TOld).FullName},", $"{typeof(TNew).FullName},");

    internal byte[] Write(object value, int format, PayloadUse use = PayloadUse.Reply) =>
        UserPayload.Encode(Sys.Serialization, value, use, (PayloadFormatVersion)format);

    internal object? Read(byte[] payload) => UserPayload.Decode(Sys.Serialization, payload);

    internal byte[] Save<T>(T state, int format) =>
        new StateCodec(Sys.Serialization, typeof(T)).Encode(state, (PayloadFormatVersion)format);

    internal T Load<T>(byte[] stored) => (T)new StateCodec(Sys.Serialization, typeof(T)).Decode(stored)!;

    /// <summary>Returns the warnings that an action logs on the calling thread.</summary>
    internal List<string> WarningsOf(Action action)
    {
        var probe = CreateTestProbe();
        Sys.EventStream.Subscribe(probe.Ref, typeof(Warning));
        action();
        probe.Ref.Tell("end", TestActor);
        var warnings = new List<string>();
        while (probe.ExpectMsg<object>() is Warning warning)
            warnings.Add($"{warning.Message}");
        return warnings;
    }
}
