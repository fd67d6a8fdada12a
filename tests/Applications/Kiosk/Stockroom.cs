using Akka.Smr.StateMachines;

namespace Kiosk;

public sealed record Stock(int Balance, byte[] Ballast);

/// <summary>A counter with a large state, which does not compress. Its first command creates that state.</summary>
public sealed class Stockroom : StateMachineActor
{
    private const int BallastBytes = 12 << 20;

    private Stock _stock = new(0, []);

    public Stockroom()
    {
        Command<Deposit>(deposit =>
        {
            _stock = new Stock(_stock.Balance + deposit.Amount, _stock.Balance == 0 ? Noise() : _stock.Ballast);
            return new Balance(_stock.Ballast.Length == BallastBytes ? _stock.Balance : -1);
        });
        Snapshot(() => _stock, saved => _stock = saved);
    }

    private static byte[] Noise()
    {
        var bytes = new byte[BallastBytes];
        var state = 1u;
        for (var i = 0; i < bytes.Length; i++)
        {
            state = (state * 1664525) + 1013904223;
            bytes[i] = (byte)(state >> 24);
        }

        return bytes;
    }
}
