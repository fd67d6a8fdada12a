using System.Globalization;
using System.Text;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>A number on which all must agree who use a thing at the same time. Each says its own; whoever comes later with another one is wrong.</summary>
/// <param name="what">The thing, for people.</param>
/// <param name="number">The number.</param>
internal sealed class CapacityCheck(string what, int number)
{
    private readonly string _text = number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The value of the keys of those who have this number.</summary>
    public ReadOnlyMemory<byte> Value { get; } = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Throws if somebody who came before has another one.</summary>
    public void Verify(KeyEntry entry)
    {
        if (entry.Text != _text)
            throw new InvalidOperationException($"{what} is used with {entry.Text} at this moment, and not with {_text}: all who use it must agree.");
    }
}
