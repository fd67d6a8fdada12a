using System.Security.Cryptography;
using System.Text;

namespace Akka.Shared.Listeners;

/// <summary>Checks the passwords of a listener's users, and derives a key from each.</summary>
internal sealed class Passwords(IListenerSettings settings) : IDisposable
{
    // The PBKDF2 iteration count. It makes password guessing expensive, including offline guessing from a captured token.
    private const int Pbkdf2Iterations = 100_000;

    // Limits password checks to one core.
    private readonly SemaphoreSlim _check = new(1);

    /// <summary>The keys, by user name.</summary>
    public Dictionary<string, byte[]> Keys { get; } =
        settings.Users.ToDictionary(static user => user.Key, user => KeyOf(settings, user.Key, user.Value), StringComparer.Ordinal);

    public async Task<bool> IsCorrect(string name, string password, CancellationToken cancellationToken)
    {
        await _check.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // Derive the key first, so that an unknown user takes as long as a known one.
            var given = KeyOf(settings, name, password);
            return Keys.TryGetValue(name, out var key) && CryptographicOperations.FixedTimeEquals(given, key);
        }
        finally
        {
            _check.Release();
        }
    }

    public void Dispose() => _check.Dispose();

    private static byte[] KeyOf(IListenerSettings settings, string name, string password) => Rfc2898DeriveBytes.Pbkdf2(
        password, Encoding.UTF8.GetBytes($"{settings.SectionPath}.users.{name}"), Pbkdf2Iterations, HashAlgorithmName.SHA256, 32);
}
