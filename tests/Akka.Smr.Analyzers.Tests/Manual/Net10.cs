using System.Globalization;

namespace Akka.Smr.Analyzers.Tests.Manual;

internal static class Net10
{
    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    // For a float or a Half, pass 7 digits.
    public static decimal ToDecimal(double x, int digits = 15)
    {
        if (Math.Abs(x) < 1e-29)
            return 0;
        var places = Math.Min(28, digits - 1 - (int)Math.Floor((Math.ILogB(x) + 1) * 0.30103));
        if (places == -1 && Math.Abs(x) < PowerOfTen(digits))
            places = 0;
        var scaled = places < 0 ? x / PowerOfTen(-places) : x * PowerOfTen(places);
        if (places < 28 && Math.Abs(scaled) < PowerOfTen(digits - 1))
        {
            scaled *= 10;
            places++;
        }

        var whole = checked((long)Math.Round(scaled));
        for (; places > 0 && whole % 10 == 0 && --digits > 0; places--)
            whole /= 10;
        return whole == 0 ? 0 : decimal.Parse(string.Create(Invariant, $"{whole}e{-places}"), NumberStyles.Float, Invariant);
    }

    // For a float, cast the result.
    public static double ToDouble(decimal x)
    {
        var bits = Array.ConvertAll(decimal.GetBits(x), part => (ulong)(uint)part);
        var size = (((bits[1] << 32) | bits[0]) + Math.ScaleB(bits[2], 64)) / PowerOfTen(x.Scale);
        return decimal.IsNegative(x) ? -size : size;
    }

    private static double PowerOfTen(int power) => double.Parse(string.Create(Invariant, $"1e{power}"), Invariant);
}
