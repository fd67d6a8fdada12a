using System.Globalization;
using System.Text;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// Checks that all concurrent users of a semaphore or barrier specify the same count. Each stores its own count, and a later caller with a
/// different count fails.
/// </summary>
/// <param name="description">A description of the semaphore or barrier, for the error message.</param>
/// <param name="number">The caller's count.</param>
internal sealed class CapacityCheck(string description, int number)
{
    private readonly string _text = number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The key value that represents this count.</summary>
    public ReadOnlyMemory<byte> Value { get; } = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>Returns true if the participant has specified this count.</summary>
    public bool Matches(KeyEntry entry) => entry.Text == _text;

    /// <summary>Throws if an earlier participant has a different count.</summary>
    public void Verify(KeyEntry entry)
    {
        if (!Matches(entry))
            throw new InvalidOperationException(
                $"{description} is in use with a count of {entry.Text}, but this caller specified {_text}. "
                + $"All concurrent users must specify the same count.");
    }
}
